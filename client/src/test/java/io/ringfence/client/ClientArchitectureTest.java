package io.ringfence.client;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/** The dependencies that the client adds to an application. */
class ClientArchitectureTest {
    @Test
    void theClientNeedsOnlyTheJdkJacksonAndHttpClient() {
        JavaClasses client =
                new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .importPackages("io.ringfence.client", "io.ringfence.internal.client");
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "java..",
                        "javax.net.ssl",
                        "com.fasterxml.jackson..",
                        "org.apache.hc..",
                        "io.ringfence.client",
                        "io.ringfence.internal.client")
                .check(client);
    }
}
