package io.ringfence.multijvm.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The libraries in the shaded jars: their licences, and their versions in the security policy. */
@Tag("promise")
class ContainedLibrariesIT {
    private static final Path APPLICATION = Path.of(System.getProperty("ringfence.jar"));
    private static final String LEGAL = "(META-INF/)?([^/]*(LICENSE|NOTICE)[^/]*|licenses/.*[^/])";

    private record Library(String group, String artifact, String version) {
        /** By its path in the local repository. */
        static Library of(Path jar) {
            Path path = Path.of(System.getProperty("localRepository")).relativize(jar);
            int n = path.getNameCount();
            return new Library(
                    path.subpath(0, n - 3).toString().replace(File.separatorChar, '.'),
                    path.getName(n - 3).toString(),
                    path.getName(n - 2).toString());
        }
    }

    private static List<Path> partsOfTheApplication() throws IOException {
        String all = Files.readString(Path.of("../app/target/runtime.classpath"));
        return Stream.of(all.split(File.pathSeparator)).map(Path::of).toList();
    }

    private static boolean isOurs(Path jar) {
        return jar.getFileName().toString().startsWith("ringfence-");
    }

    private static Map<String, String> texts(Path jar, String names) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        Pattern pattern = Pattern.compile(names);
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (!pattern.matcher(entry.getName()).matches()) continue;
                byte[] bytes = zip.getInputStream(entry).readAllBytes();
                texts.put(entry.getName(), new String(bytes, UTF_8));
            }
        }
        return texts;
    }

    private static List<Library> relocatedInto(Path jar) throws IOException {
        List<Library> libraries = new ArrayList<>();
        for (String text : texts(jar, "META-INF/maven/(?!io.ringfence).*properties").values()) {
            Properties pom = new Properties();
            pom.load(new StringReader(text));
            libraries.add(
                    new Library(
                            pom.getProperty("groupId"),
                            pom.getProperty("artifactId"),
                            pom.getProperty("version")));
        }
        return libraries;
    }

    @Test
    void theApplicationHasTheLicenceOfEachPart() throws IOException {
        Map<String, String> all = texts(APPLICATION, LEGAL);
        for (Path part : partsOfTheApplication()) {
            Map<String, String> own = texts(part, LEGAL);
            own.forEach((name, text) -> assertThat(all.get(name)).as("%s", part).contains(text));
            if (own.isEmpty() && !isOurs(part)) {
                assertThat(all.get("META-INF/NOTICE"))
                        .as("add the licence of %s to the NOTICE of app", part)
                        .contains("(" + Library.of(part).group() + ")");
            }
        }
    }

    @Test
    void httpAndClientHaveTheLicencesOfWhatTheyRelocate() throws IOException {
        List<String> groups = new ArrayList<>();
        for (Path part : partsOfTheApplication()) {
            if (!isOurs(part)) continue;
            Map<String, String> own = texts(part, LEGAL);
            for (Library each : relocatedInto(part)) {
                assertThat(own.get("META-INF/LICENSE")).contains("Apache License");
                assertThat(own.get("META-INF/NOTICE")).contains("(" + each.group() + ")");
                groups.add(each.group());
            }
        }
        assertThat(groups).contains("io.vertx", "io.netty", "org.apache.httpcomponents.client5");
    }

    /** A library is listed by the start of "group:artifact". The longest start applies. */
    @Test
    void theSecurityPolicyListsTheirVersions() throws IOException {
        TreeMap<String, String> listed = new TreeMap<>();
        Pattern.compile("`([\\w.:-]+)`\\s(\\d[\\w.]*\\w)")
                .matcher(Files.readString(Path.of("../SECURITY.md")))
                .results()
                .forEach(found -> listed.put(found.group(1), found.group(2)));
        Map<String, String> contained = new TreeMap<>();
        for (Path part : partsOfTheApplication()) {
            for (Library each : isOurs(part) ? relocatedInto(part) : List.of(Library.of(part))) {
                String name = each.group() + ":" + each.artifact();
                String start =
                        listed.descendingKeySet().stream()
                                .filter(name::startsWith)
                                .findFirst()
                                .orElse(name);
                boolean current = each.version().equals(listed.get(start));
                contained.put(current ? start : name, each.version());
            }
        }
        assertThat(listed).as("the versions in SECURITY.md").isEqualTo(contained);
    }

    /**
     * Akka's copy names no version, and its POM names a wrong one. So the digest stands for the
     * version, which is {@code protobufJavaVersion} in the build of that Akka release.
     */
    @Test
    void theSecurityPolicyNamesTheVersionOfAkkasProtobuf() throws IOException {
        assertThat(partsOfTheApplication())
                .filteredOn(part -> part.getFileName().toString().startsWith("akka-protobuf"))
                .singleElement(InstanceOfAssertFactories.PATH)
                .as("for a new jar, update its version and the advisories in SECURITY.md")
                .hasDigest(
                        "SHA-256",
                        "0c9d344a12e86bba8770f3048579470c7cd787a0f4dd98f863ee453aa88a5827");
        assertThat(Path.of("../SECURITY.md")).content().contains("protobuf-java 3.16.1");
    }
}
