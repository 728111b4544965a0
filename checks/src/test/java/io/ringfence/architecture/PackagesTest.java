package io.ringfence.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Dependencies between packages run one way, so that each can be read after those it uses. */
@Tag("ci")
class PackagesTest {
    static final JavaClasses PRODUCT =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .withImportOption(location -> !location.contains("-tests.jar"))
                    .importPackages("io.ringfence");

    /**
     * Each of these has entry points, which call the implementation, and values, which the
     * implementation uses. The manual names both, so each class counts as a package here.
     */
    private static final Set<String> MIXED =
            Set.of(
                    "io.ringfence",
                    "io.ringfence.api",
                    "io.ringfence.outbox",
                    "io.ringfence.outbox.internal",
                    "io.ringfence.persistence",
                    "io.ringfence.protocol");

    /** The top layer of the module node. It shares the root package with the values. */
    private static final DescribedPredicate<JavaClass> HOSTS =
            resideInAPackage("io.ringfence.table")
                    .or(
                            nameMatching(
                                    "io\\.ringfence\\.(Replica(Host|Setup)|Ringfence(Config)?"
                                            + "|Hosted(Group|Partitions)|Registrations"
                                            + "|GroupReadiness)(\\$.*)?"));

    /** The packages that depend on themselves through another one, be it a parent or a child. */
    private static Set<String> inCycles(JavaClasses classes, Set<String> mixed) {
        Map<String, Set<String>> uses = new TreeMap<>();
        for (JavaClass type : classes) {
            Set<String> used = uses.computeIfAbsent(node(type, mixed), name -> new TreeSet<>());
            type.getDirectDependenciesFromSelf().stream()
                    .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                    .filter(target -> classes.contain(target.getName()))
                    .forEach(target -> used.add(node(target, mixed)));
            used.remove(node(type, mixed));
        }
        Set<String> found = new TreeSet<>();
        for (JavaClass type : classes) found.add(type.getPackageName());
        found.removeIf(name -> mixed.contains(name) || !reachable(name, uses).contains(name));
        return found;
    }

    private static String node(JavaClass type, Set<String> mixed) {
        String name = type.getPackageName();
        return mixed.contains(name) ? type.getName().split("\\$")[0] : name;
    }

    private static Set<String> reachable(String from, Map<String, Set<String>> uses) {
        Set<String> reached = new TreeSet<>();
        Deque<String> next = new ArrayDeque<>(uses.get(from));
        while (!next.isEmpty()) {
            String node = next.pop();
            if (reached.add(node)) next.addAll(uses.get(node));
        }
        return reached;
    }

    @Test
    void noPackageIsPartOfACycle() {
        assertThat(inCycles(PRODUCT, MIXED)).isEmpty();
    }

    @Test
    void aCycleIsFound() {
        assertThat(inCycles(PRODUCT, Set.of())).contains("io.ringfence", "io.ringfence.api");
    }

    @Test
    void theValuesOfTheProtocolDoNotKnowItsRules() {
        noClasses()
                .that()
                .resideInAnyPackage("io.ringfence.protocol", "io.ringfence.protocol.internal")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.ringfence.protocol.internal.(*)..")
                .check(PRODUCT);
    }

    @Test
    void theModuleNodeHasFourLayers() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("values")
                .definedBy(
                        resideInAnyPackage(
                                        "io.ringfence",
                                        "io.ringfence.outbox..",
                                        "io.ringfence.internal.definition")
                                .and(not(HOSTS)))
                .layer("replica")
                .definedBy("io.ringfence.internal.replica..", "io.ringfence.internal.proto")
                .layer("node")
                .definedBy("io.ringfence.internal.node..", "io.ringfence.internal.membership")
                .layer("hosts")
                .definedBy(HOSTS)
                .whereLayer("replica")
                .mayOnlyBeAccessedByLayers("node", "hosts")
                .whereLayer("node")
                .mayOnlyBeAccessedByLayers("hosts")
                .whereLayer("hosts")
                .mayNotBeAccessedByAnyLayer()
                .ensureAllClassesAreContainedInArchitecture()
                .check(PRODUCT.that(ImportLawsTest.inModule("node")));
    }
}
