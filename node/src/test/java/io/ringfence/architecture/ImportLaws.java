package io.ringfence.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.lang.ArchRule;
import java.util.function.Predicate;

/**
 * Rules for the actors around the protocol (the shells). They only execute its decisions: they
 * create no event, compare no terms, and access no database.
 */
final class ImportLaws {
    private ImportLaws() {}

    /** Only the persistence layer reads the journal. A shell could read uncommitted state. */
    static ArchRule touchesNoDatabase(String... shells) {
        return noClasses()
                .that()
                .resideInAnyPackage(shells)
                .should()
                .dependOnClassesThat()
                .resideInAPackage("java.sql..")
                .allowEmptyShould(true);
    }

    /** Metrics go to the registry that the application supplies. */
    static ArchRule knowsNoKindOfRegistry(String... shells) {
        return noClasses()
                .that()
                .resideInAnyPackage(shells)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.micrometer.prometheusmetrics..", "io.prometheus..")
                .allowEmptyShould(true);
    }

    /** Only the protocol decides what becomes durable, so a shell never creates an event. */
    static ArchRule makesNoEvent(String event, String... shells) {
        return noAccess("makes an event", access -> makes(access, event), shells);
    }

    /** Only the protocol orders terms, so a shell calls no method of a term with another term. */
    static ArchRule comparesNoTerm(String term, String... shells) {
        return noAccess("compares terms", access -> compares(access, term), shells);
    }

    private static ArchRule noAccess(
            String description, Predicate<JavaAccess<?>> forbidden, String... shells) {
        return noClasses()
                .that()
                .resideInAnyPackage(shells)
                .should()
                .accessTargetWhere(DescribedPredicate.describe(description, forbidden))
                .allowEmptyShould(true);
    }

    private static boolean makes(JavaAccess<?> access, String event) {
        if (!(access.getTarget() instanceof CodeUnitAccessTarget target)) return false;
        if (!target.getOwner().isAssignableTo(event)) return false;
        return target.getName().equals(JavaConstructor.CONSTRUCTOR_NAME)
                || target.getRawReturnType().isAssignableTo(event);
    }

    private static boolean compares(JavaAccess<?> access, String term) {
        if (!(access.getTarget() instanceof CodeUnitAccessTarget target)) return false;
        if (!target.getOwner().getName().equals(term) || target.getName().equals("equals")) {
            return false;
        }
        return target.getName().equals("compareTo")
                || target.getRawParameterTypes().stream().anyMatch(p -> p.getName().equals(term));
    }
}
