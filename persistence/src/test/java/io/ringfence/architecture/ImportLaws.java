package io.ringfence.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Set;

/** Persistence may import the protocol's values, but not its rules or Akka Cluster. */
final class ImportLaws {
    private static final Set<String> RULES = Set.of("ReplicaRules", "LeaderRules", "Decision");

    private ImportLaws() {}

    /** Persistence encodes and decodes values, and makes no protocol decisions. */
    static ArchRule knowsNoRule(String persistence, String protocol) {
        return noClasses()
                .that()
                .resideInAPackage(persistence + "..")
                .should()
                .dependOnClassesThat(
                        new DescribedPredicate<JavaClass>("are rules of the protocol") {
                            @Override
                            public boolean test(JavaClass type) {
                                return type.getPackageName().startsWith(protocol) && isRule(type);
                            }
                        })
                .allowEmptyShould(true);
    }

    /** Persistence knows only its database, and nothing about other nodes. */
    static ArchRule knowsNoCluster(String persistence, String cluster) {
        return noClasses()
                .that()
                .resideInAPackage(persistence + "..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(cluster + "..")
                .allowEmptyShould(true);
    }

    /** A rule is one of the known classes, or any class with a method that returns a decision. */
    private static boolean isRule(JavaClass type) {
        return RULES.contains(type.getSimpleName())
                || type.getMethods().stream()
                        .anyMatch(m -> m.getRawReturnType().getSimpleName().endsWith("Decision"));
    }
}
