package io.ringfence.multijvm.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.util.JavacTask;
import io.ringfence.multijvm.harness.Application;
import io.ringfence.multijvm.harness.BuildsAhead;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.lang.model.element.Element;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.Elements;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The types and members that the manual of the last release shows still exist, with their
 * signatures. A member counts as shown if one page or example names both it and its type. Programs
 * are recompiled, so a member may move to a supertype, and a record may become a class.
 */
class ReleasedApiIT {
    private static final String TODAY = System.getProperty("java.class.path");

    private static ReleasedManual manual;
    private static Elements released;
    private static List<TypeElement> shown;

    @BuildsAhead.Build
    static ReleasedBuild released() throws IOException {
        return ReleasedBuild.get();
    }

    @BeforeAll
    static void readTheRelease() throws IOException {
        Path root = released().root();
        manual = new ReleasedManual(root);
        released =
                elements(
                        Stream.of(
                                        released().jar(),
                                        root.resolve("testkit/target/classes"),
                                        root.resolve("spring-boot-starter/target/classes"))
                                .map(Path::toString)
                                .collect(Collectors.joining(File.pathSeparator)));
        shown =
                manual.types().stream()
                        .map(released::getTypeElement)
                        .filter(ReleasedApiIT::isApi)
                        .toList();
    }

    @Test
    void whatTheManualShowsStillExists() {
        assertThat(shown)
                .map(type -> type.getSimpleName().toString())
                .contains(
                        "Entity", "ReplicaHost", "MachineCheck", "RegistryClient", "OperatorHttp");
        assertThat(changes(TODAY)).isEmpty();
    }

    @Test
    void aRemovedMethodAndANewAbstractOneAreReported(@TempDir Path directory) throws IOException {
        String source = "package io.ringfence.entity; public interface Entity { void added(); }";
        Path file = Files.writeString(directory.resolve("Entity.java"), source);
        Path classes = Application.compile("changed-api", released().jar(), List.of(file));
        assertThat(changes(classes + File.pathSeparator + TODAY))
                .contains(
                        "io.ringfence.entity.Entity lacks String name()",
                        "io.ringfence.entity.Entity requires void added()");
    }

    private static List<String> changes(String classPath) {
        Elements today = elements(classPath);
        List<String> changes = new ArrayList<>();
        for (TypeElement type : shown) {
            compare(type, manual.hidden(type.toString()), today, changes);
        }
        return changes;
    }

    private static void compare(
            TypeElement type, Set<String> hidden, Elements today, List<String> changes) {
        TypeElement now = today.getTypeElement(type.toString());
        if (now == null || !now.getModifiers().contains(Modifier.PUBLIC)) {
            changes.add(type + " is gone");
            return;
        }
        String name = type.getSimpleName().toString();
        Set<String> members =
                signatures(
                        today.getAllMembers(now).stream()
                                .filter(each -> each.getModifiers().contains(Modifier.PUBLIC)));
        for (Element member : released.getAllMembers(type)) {
            String word = member.getSimpleName().toString();
            if (!isApi(member) || hidden.contains(word) || !manual.shows(name, word)) continue;
            if (member instanceof ExecutableElement && !manual.showsMethod(name, word)) continue;
            if (member instanceof TypeElement nested) {
                if (nested.getEnclosingElement().equals(type)) {
                    compare(nested, hidden, today, changes);
                }
            } else if (takesShownTypes(member) && !members.contains(signature(member))) {
                changes.add(type + " lacks " + signature(member));
            }
        }
        // The manual does not say which constructor it calls.
        Set<String> constructors =
                signatures(
                        type.getEnclosedElements().stream()
                                .filter(
                                        each ->
                                                each.getKind() == ElementKind.CONSTRUCTOR
                                                        && isApi(each)));
        if (manual.contains("\\bnew (\\w+\\.)*" + name + "[(<]")
                && manual.shows(name, topLevel(type))
                && !constructors.isEmpty()
                && constructors.stream().noneMatch(members::contains)) {
            changes.add(type + " lacks its constructor");
        }
        if (manual.contains("\\bimplements " + name + "\\b")) {
            Set<String> before = required(released, type);
            required(today, now).stream()
                    .filter(method -> !before.contains(method))
                    .forEach(method -> changes.add(type + " requires " + method));
        }
    }

    private static String topLevel(Element type) {
        return type.getEnclosingElement() instanceof TypeElement outer
                ? topLevel(outer)
                : type.getSimpleName().toString();
    }

    private static boolean isApi(Element element) {
        return element != null
                && element.getModifiers().contains(Modifier.PUBLIC)
                && !released.isDeprecated(element);
    }

    /** No program that follows the manual calls an overload with another type of Ringfence. */
    private static boolean takesShownTypes(Element member) {
        if (!(member instanceof ExecutableElement method)) return true;
        return method.getParameters().stream()
                .map(parameter -> parameter.asType().toString())
                .filter(type -> type.startsWith("io.ringfence."))
                .allMatch(type -> manual.shows(simple(type)));
    }

    private static Set<String> required(Elements build, TypeElement type) {
        return signatures(
                build.getAllMembers(type).stream()
                        .filter(
                                each ->
                                        each instanceof ExecutableElement
                                                && each.getModifiers()
                                                        .contains(Modifier.ABSTRACT)));
    }

    private static Set<String> signatures(Stream<? extends Element> members) {
        return members.map(ReleasedApiIT::signature).collect(Collectors.toSet());
    }

    /** With simple names, because a program need not name the types that a method returns. */
    private static String signature(Element member) {
        String prefix = member.getModifiers().contains(Modifier.STATIC) ? "static " : "";
        if (!(member instanceof ExecutableElement method)) return prefix + member.getSimpleName();
        return method.getParameters().stream()
                .map(parameter -> simple(parameter.asType().toString()))
                .collect(
                        Collectors.joining(
                                ", ",
                                prefix
                                        + simple(method.getReturnType().toString())
                                        + " "
                                        + method.getSimpleName()
                                        + "(",
                                ")"));
    }

    private static String simple(String type) {
        return type.replaceAll("<.*>", "").replace("...", "[]").replaceAll("\\w+\\.", "");
    }

    /** The compiler's view of the classes, which tolerates that Spring is missing. */
    private static Elements elements(String classPath) {
        List<String> options = List.of("-proc:none", "-cp", classPath);
        return ((JavacTask)
                        ToolProvider.getSystemJavaCompiler()
                                .getTask(null, null, null, options, null, null))
                .getElements();
    }
}
