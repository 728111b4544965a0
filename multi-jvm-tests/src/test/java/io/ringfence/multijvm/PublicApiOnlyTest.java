package io.ringfence.multijvm;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The tests of clusters use only what any user of Ringfence has. */
@Tag("ci")
class PublicApiOnlyTest {
    @Test
    void testsOfClustersStandOutside() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.ringfence.internal..", "io.ringfence.protocol..")
                .check(new ClassFileImporter().importPackagesOf(PublicApiOnlyTest.class));
    }
}
