package io.ringfence.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs the real tools that compile users' classes. None is on the class path of Ringfence. */
final class UserTools {
    /** The profile {@code ci} copies the jars here. */
    private static final Path JARS = Path.of("target", "kotlin").toAbsolutePath();

    private static final String CLASS_PATH = System.getProperty("java.class.path");

    private static final List<Path> LIBRARIES =
            Stream.of(
                            "kotlin-stdlib.jar",
                            "kotlinx-collections-immutable-jvm.jar",
                            "kotlinx-serialization-core-jvm.jar",
                            "org.jacoco.agent-runtime.jar")
                    .map(JARS::resolve)
                    .toList();

    private UserTools() {}

    /** The plugins act on {@code @Serializable}, {@code @shop.NoArg} and {@code @shop.AllOpen}. */
    static void kotlinc(Path sources, Path classes) throws IOException, InterruptedException {
        java(
                "-cp",
                JARS + File.separator + "*",
                "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler",
                "-no-stdlib",
                "-no-reflect",
                "-jvm-target",
                "17",
                plugin("serialization"),
                plugin("noarg"),
                "-P",
                "plugin:org.jetbrains.kotlin.noarg:annotation=shop.NoArg",
                plugin("allopen"),
                "-P",
                "plugin:org.jetbrains.kotlin.allopen:annotation=shop.AllOpen",
                "-cp",
                classPath(classes),
                "-d",
                classes.toString(),
                sources.toString());
    }

    private static String plugin(String name) {
        return "-Xplugin=" + JARS.resolve("kotlin-" + name + "-compiler-plugin-embeddable.jar");
    }

    static void javacWithLombok(Path sources, Path classes)
            throws IOException, InterruptedException {
        String lombok = JARS.resolve("lombok.jar").toString();
        List<String> arguments =
                new ArrayList<>(
                        List.of(
                                "com.sun.tools.javac.Main",
                                "-processorpath",
                                lombok,
                                "-cp",
                                classPath(classes) + File.pathSeparator + lombok,
                                "-d",
                                classes.toString()));
        try (Stream<Path> files = Files.walk(sources)) {
            files.map(Path::toString)
                    .filter(file -> file.endsWith(".java"))
                    .forEach(arguments::add);
        }
        java(arguments.toArray(String[]::new));
    }

    /** Writes copies with JaCoCo's probes. */
    static void instrument(Path classes, Path copies) throws IOException, InterruptedException {
        String jacoco = JARS.resolve("org.jacoco.cli-nodeps.jar").toString();
        java("-jar", jacoco, "instrument", classes.toString(), "--dest", copies.toString());
    }

    /** That of the tests, with those classes and their libraries. */
    static String classPath(Path classes) {
        return Stream.concat(Stream.of(CLASS_PATH, classes), LIBRARIES.stream())
                .map(Object::toString)
                .collect(Collectors.joining(File.pathSeparator));
    }

    static URLClassLoader loader(Path classes) throws IOException {
        // Otherwise JaCoCo writes its results to the working directory.
        Files.writeString(classes.resolve("jacoco-agent.properties"), "output=none");
        List<URL> urls = new ArrayList<>(List.of(classes.toUri().toURL()));
        for (Path library : LIBRARIES) urls.add(library.toUri().toURL());
        return new URLClassLoader(urls.toArray(URL[]::new), UserTools.class.getClassLoader());
    }

    private static void java(String... arguments) throws IOException, InterruptedException {
        assertThat(JARS).as("run this test with -Pci").isDirectory();
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-XX:+UnlockDiagnosticVMOptions",
                                "-XX:-BytecodeVerificationRemote",
                                "-Xms512m"));
        command.addAll(List.of(arguments));
        Process tool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(tool.waitFor()).as(output).isZero();
    }
}
