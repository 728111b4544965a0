package io.ringfence.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.ringfence.architecture.violations.persistence.KnowsTheCluster;
import io.ringfence.architecture.violations.persistence.KnowsTheRules;
import io.ringfence.architecture.violations.persistence.LawAbiding;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
class ImportLawsTest {
    private static final JavaClasses MODULE =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .withImportOption(location -> !location.contains("/persistence/proto/"))
                    .importPackages("io.ringfence.persistence");
    private static final ArchRule NO_RULE =
            ImportLaws.knowsNoRule(
                    "io.ringfence.architecture.violations.persistence",
                    "io.ringfence.architecture.violations.protocol");
    private static final ArchRule NO_CLUSTER =
            ImportLaws.knowsNoCluster(
                    "io.ringfence.architecture.violations.persistence",
                    "io.ringfence.architecture.violations.cluster");

    @Test
    void persistenceDoesNotDependOnProtocolRules() {
        ImportLaws.knowsNoRule("io.ringfence.persistence", "io.ringfence.protocol").check(MODULE);
    }

    @Test
    void persistenceDoesNotDependOnTheCluster() {
        ImportLaws.knowsNoCluster("io.ringfence.persistence", "akka.cluster").check(MODULE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ReplicaRules", "VoteRules", "LeaderRules", "Decision"})
    void aDependencyOnARuleIsDetected(String rule) {
        assertThat(violations(NO_RULE, KnowsTheRules.class))
                .contains("<io.ringfence.architecture.violations.protocol." + rule);
    }

    @Test
    void aDependencyOnTheClusterIsDetected() {
        assertThat(violations(NO_CLUSTER, KnowsTheCluster.class))
                .contains("<io.ringfence.architecture.violations.cluster.Cluster>");
    }

    @Test
    void valuesOfTheProtocolAreAllowed() {
        JavaClasses abiding = new ClassFileImporter().importClasses(LawAbiding.class);
        NO_RULE.check(abiding);
        NO_CLUSTER.check(abiding);
    }

    private static String violations(ArchRule law, Class<?> breaker) {
        JavaClasses classes = new ClassFileImporter().importClasses(breaker);
        return law.evaluate(classes).getFailureReport().toString();
    }
}
