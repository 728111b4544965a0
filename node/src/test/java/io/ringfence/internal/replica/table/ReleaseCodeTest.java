package io.ringfence.internal.replica.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReleaseCodeTest {
    @TempDir private Path root;

    private static String code(Path... locations) throws IOException {
        return ReleaseCode.of(List.of(locations), Long.MAX_VALUE);
    }

    private Path file(String name, String content) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), content);
    }

    private Path jar(String name, String entry, String content, String classPath)
            throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, classPath);
        manifest.getMainAttributes().putValue("Built-In", name);
        Path jar = file(name, "");
        try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(new JarEntry(entry));
            out.write(content.getBytes(UTF_8));
        }
        return jar;
    }

    @Test
    void theNodesOfOneReleaseAgreeWhateverTheirPathsAndOwnFiles() throws IOException {
        file("r1/app/shop/Cart.class", "cart");
        file("r1/app/application.conf", "r1");
        file("r2/classes/shop/Cart.class", "cart");
        file("r2/classes/logs/node.log", "started");
        file("r2/conf/application.conf", "r2");
        Path first = jar("r1/rates.jar", "Rates.class", "rates", "");
        Path second =
                jar(
                        "r2/other name.jar",
                        "Rates.class",
                        "rates",
                        "absent.jar ${lib}/a.jar c:/b.jar");

        assertThat(code(root.resolve("r1/app"), first))
                .isEqualTo(
                        code(
                                second,
                                file("r2/README", "not a jar"),
                                root.resolve("r2/conf"),
                                root.resolve("r2/classes")));
    }

    @Test
    void aChangeAnywhereOnTheClassPathIsAnotherRelease() throws IOException {
        Path classes = file("classes/shop/Helper.class", "1").getParent().getParent();
        Path main = jar("app.jar", "BOOT-INF/lib/nested.jar", "1", "lib/rates.jar app.jar");
        jar("lib/rates.jar", "rates.csv", "1", "");
        String first = code(classes, main);
        file("classes/shop/Helper.class", "2");
        String second = code(classes, main);
        jar("lib/rates.jar", "rates.csv", "2", "");
        String third = code(classes, main);
        jar("app.jar", "BOOT-INF/lib/nested.jar", "2", "lib/rates.jar app.jar");

        assertThat(List.of(first, second, third, code(classes, main))).doesNotHaveDuplicates();
    }

    @Test
    void aProcessDoesNotTakeTheNameOfAJarThatHasReplacedItsOwn() throws IOException {
        Path jar = jar("app.jar", "Cart.class", "the next release", "");
        Files.setLastModifiedTime(jar, FileTime.fromMillis(2_000));

        assertThat(ReleaseCode.of(List.of(jar), 1_000)).isNotEqualTo(code(jar));
        assertThat(ReleaseCode.of(List.of(jar), 3_000)).isEqualTo(code(jar));
    }

    @Test
    void aNestedJarIsNamedByItsOuterFile() throws IOException {
        assertThat(
                        List.of(
                                ReleaseCode.fileOf("file:/my%20shop/app.jar"),
                                ReleaseCode.fileOf("file:/my shop/app.jar"),
                                ReleaseCode.fileOf(
                                        "jar:file:/my%20shop/app.jar!/BOOT-INF/lib/a.jar!/"),
                                ReleaseCode.fileOf(
                                        "jar:nested:/my%20shop/app.jar/!BOOT-INF/classes/!/")))
                .containsOnly(Path.of("/my shop/app.jar"));
        assertThatThrownBy(() -> ReleaseCode.fileOf("vfs:/content/app.war"))
                .isInstanceOf(IOException.class);
    }
}
