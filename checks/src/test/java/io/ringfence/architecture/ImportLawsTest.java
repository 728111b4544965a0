package io.ringfence.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.conditions.ArchConditions.accessTargetWhere;
import static com.tngtech.archunit.lang.conditions.ArchConditions.dependOnClassesThat;
import static com.tngtech.archunit.lang.conditions.ArchConditions.never;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static io.ringfence.architecture.PackagesTest.PRODUCT;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.internal.replica.Event;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What each layer must not use. The shells are the actors around the rules of the protocol. */
@Tag("ci")
class ImportLawsTest {
    private static final DescribedPredicate<JavaClass> CORE = inModule("api|protocol");
    private static final DescribedPredicate<JavaClass> RULES =
            CORE.and(resideInAPackage("io.ringfence.protocol.."));
    private static final DescribedPredicate<JavaClass> SHELLS =
            inModule("node").and(resideInAnyPackage("io.ringfence", "io.ringfence.internal.."));

    /** Write to the application's database, and read only what the replica has applied. */
    private static final DescribedPredicate<JavaClass> TABLES =
            resideInAPackage("io.ringfence.internal.replica.table")
                    .or(nameMatching(".*\\.EntityOutboxes\\$Writes"));

    private static final DescribedPredicate<JavaClass> PERSISTENCE =
            resideInAPackage("io.ringfence.persistence..");

    @Test
    void theRulesImportOnlyValues() {
        forbid(RULES, dependOnClassesThat(not(describe("are values", Determinism::isValue))));
    }

    @Test
    void theRulesCallNothingThatVaries() {
        forbid(RULES, accessTargetWhere(describe("the outcome may vary", Determinism::varies)));
    }

    @Test
    void onlyTheApiKnowsAkka() {
        forbid(
                CORE.and(
                        not(
                                resideInAnyPackage(
                                        "io.ringfence.api..",
                                        "io.ringfence.entity",
                                        "io.ringfence.entity.internal.client"))),
                dependOnClassesThat(resideInAPackage("akka..")));
    }

    @Test
    void onlyTheFencesTouchDisks() {
        forbid(
                CORE.and(not(resideInAPackage("io.ringfence.fence.."))),
                dependOn("java.nio.channels..", "java.nio.file..", "java.sql..", "javax.sql.."));
    }

    /** {@code PublicStagesTest} cancels those of api and node. */
    @Test
    void noOtherModuleReturnsAStage() {
        noMethods()
                .that()
                .arePublic()
                .and()
                .areDeclaredInClassesThat()
                .arePublic()
                .and()
                .areDeclaredInClassesThat(inModule("http|client|testkit"))
                .and()
                .areDeclaredInClassesThat()
                .resideOutsideOfPackage("..internal..")
                .should()
                .haveRawReturnType(
                        assignableTo(CompletionStage.class).or(assignableTo(Future.class)))
                .check(PRODUCT);
    }

    /** An application may block that pool: on JDK 25 with two CPUs it has one thread. */
    @Test
    void nothingIsSubmittedToTheCommonPool() {
        noClasses()
                .should(accessTargetWhere(describe("no executor is given", this::omitsExecutor)))
                .check(PRODUCT);
    }

    /** Persistence encodes and decodes values, and makes no protocol decisions. */
    @Test
    void persistenceDoesNotDependOnProtocolRules() {
        forbid(PERSISTENCE, dependOnClassesThat(RULES.and(describe("decide", this::decides))));
    }

    @Test
    void persistenceDoesNotDependOnTheCluster() {
        forbid(PERSISTENCE, dependOnClassesThat(resideInAPackage("akka.cluster..")));
    }

    /** Only the persistence layer reads the journal. A shell could read uncommitted state. */
    @Test
    void aShellTouchesNoDatabase() {
        forbid(SHELLS.and(not(TABLES)), dependOn("java.sql.."));
    }

    /** An embedding application supplies any kind of registry for metrics, or none. */
    @Test
    void aShellKnowsNoKindOfRegistry() {
        forbid(SHELLS, dependOn("io.micrometer.prometheusmetrics..", "io.prometheus.."));
    }

    /** Only the protocol decides what becomes durable. */
    @Test
    void aShellMakesNoEvent() {
        forbid(SHELLS, accessTargetWhere(describe("an event is made", this::makesEvent)));
    }

    /** Only the protocol orders terms. */
    @Test
    void aShellComparesNoTerm() {
        forbid(SHELLS, accessTargetWhere(describe("terms are compared", this::comparesTerms)));
    }

    /** Also fails if the layer is empty, or if the condition matches nothing in any layer. */
    private static void forbid(DescribedPredicate<JavaClass> layer, ArchCondition<JavaClass> use) {
        noClasses().that(layer).should(use).check(PRODUCT);
        assertThat(PRODUCT)
                .as("some class should %s", use.getDescription())
                .anyMatch(
                        type -> {
                            ConditionEvents uses = ConditionEvents.Factory.create();
                            never(use).check(type, uses);
                            return uses.containViolation();
                        });
    }

    private static ArchCondition<JavaClass> dependOn(String... packages) {
        return dependOnClassesThat(resideInAnyPackage(packages));
    }

    /** Matches the module's build directory, and its jar in a local repository. */
    static DescribedPredicate<JavaClass> inModule(String names) {
        Pattern path = Pattern.compile("/(%1$s)/target/|/ringfence-(%1$s)/".formatted(names));
        return describe(
                "are in the module " + names,
                type ->
                        type.getSource()
                                .filter(s -> path.matcher(s.toString()).find())
                                .isPresent());
    }

    private boolean decides(JavaClass type) {
        return type.getSimpleName().matches("(Replica|Leader)(Rules|Decision)")
                || type.getMethods().stream()
                        .anyMatch(m -> m.getRawReturnType().getSimpleName().endsWith("Decision"));
    }

    private boolean omitsExecutor(JavaAccess<?> access) {
        return access.getTarget() instanceof CodeUnitAccessTarget target
                && target.getOwner().getPackageName().equals("java.util.concurrent")
                && target.getName().matches(".+Async|delayedExecutor|commonPool")
                && target.getRawParameterTypes().stream()
                        .noneMatch(type -> type.isEquivalentTo(Executor.class));
    }

    private boolean makesEvent(JavaAccess<?> access) {
        if (!(access.getTarget() instanceof CodeUnitAccessTarget target)) return false;
        if (!target.getOwner().isAssignableTo(Event.class)) return false;
        return target.getName().equals(JavaConstructor.CONSTRUCTOR_NAME)
                || target.getRawReturnType().isAssignableTo(Event.class);
    }

    private boolean comparesTerms(JavaAccess<?> access) {
        if (!(access.getTarget() instanceof CodeUnitAccessTarget target)) return false;
        if (!target.getOwner().isEquivalentTo(Term.class)) return false;
        return target.getName().equals("compareTo")
                || target.getRawParameterTypes().stream()
                        .anyMatch(type -> type.isEquivalentTo(Term.class));
    }
}
