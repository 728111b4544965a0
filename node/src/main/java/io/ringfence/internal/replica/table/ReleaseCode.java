package io.ringfence.internal.replica.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.CRC32;
import java.util.zip.ZipException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names all code that a class can call, by the checksums that its jars list and by the class files
 * in its directories (ADR 0082). The paths, times and order of these files make no difference.
 */
public final class ReleaseCode {
    private static final Logger LOG = LoggerFactory.getLogger(ReleaseCode.class);

    /** Stands for code that cannot be identified, so that no other process has the same name. */
    private static final String THIS_PROCESS = UUID.randomUUID().toString();

    private static final Map<ClassLoader, String> KNOWN = new WeakHashMap<>();

    private final long startMillis;
    private final Set<Path> seen = new HashSet<>();

    /** One for each jar and each directory. */
    private final SortedSet<String> digests = new TreeSet<>();

    private ReleaseCode(long startMillis) {
        this.startMillis = startMillis;
    }

    /** Call it early, because a deployment may replace the files before it stops the process. */
    public static synchronized String of(Class<?> type) {
        long startMillis = ManagementFactory.getRuntimeMXBean().getStartTime();
        String all = KNOWN.computeIfAbsent(type.getClassLoader(), any -> read(type, startMillis));
        return digest(List.of(type.getName(), all));
    }

    /**
     * @param startMillis a file that has changed since then may not be what the process runs
     */
    static String of(List<Path> locations, long startMillis) throws IOException {
        ReleaseCode code = new ReleaseCode(startMillis);
        for (Path each : locations) code.add(each);
        return digest(code.digests);
    }

    private static String read(Class<?> type, long startMillis) {
        try {
            return of(locations(type), startMillis);
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn(
                    "the code of {} cannot be identified, so its tables refill after each restart"
                            + " and failover: {}",
                    type.getName(),
                    e.toString());
            return THIS_PROCESS;
        }
    }

    private static List<Path> locations(Class<?> type) throws IOException {
        List<Path> all = new ArrayList<>();
        for (String each :
                System.getProperty("java.class.path", "").split(File.pathSeparator, -1)) {
            // A stray separator means the working directory, which may be the file system's root.
            if (!each.isEmpty()) all.add(Path.of(each));
        }
        for (var module : ModuleLayer.boot().configuration().modules()) {
            URI location = module.reference().location().orElse(null);
            if (location != null && "file".equals(location.getScheme())) all.add(Path.of(location));
        }
        CodeSource own = type.getProtectionDomain().getCodeSource();
        if (own == null || own.getLocation() == null) throw new IOException("it has no location");
        all.add(fileOf(own.getLocation().toString()));
        for (ClassLoader each = type.getClassLoader(); each != null; each = each.getParent()) {
            for (URL url : urls(each)) all.add(fileOf(url.toString()));
        }
        return all;
    }

    private static List<URL> urls(ClassLoader loader) throws IOException {
        if (loader instanceof URLClassLoader listing) return List.of(listing.getURLs());
        if (loader.getClass().getClassLoader() == null) return List.of();
        return Collections.list(loader.getResources(JarFile.MANIFEST_NAME));
    }

    /** For a nested jar it is the outer one, which lists the checksum of the nested one. */
    static Path fileOf(String url) throws IOException {
        String text = url.replaceFirst("^(jar|war):", "");
        text = text.replaceFirst("^nested:(.*?)/!.*", "file:$1").replaceFirst("[!*]/.*", "");
        if (!text.startsWith("file:")) throw new IOException(url + " is not a file");
        try {
            return Path.of(new URI(text));
        } catch (URISyntaxException e) {
            // File.toURL escapes nothing.
            return Path.of(text.substring("file:".length()));
        }
    }

    private void add(Path location) throws IOException {
        if (!Files.exists(location)) return;
        Path real = location.toRealPath();
        if (!seen.add(real)) return;
        List<String> files = Files.isDirectory(real) ? classes(real) : entries(real);
        Collections.sort(files);
        if (!files.isEmpty()) digests.add(digest(files));
    }

    /** Reads only the jar's index. A manifest may name paths and the time of the build. */
    private List<String> entries(Path file) throws IOException {
        noteChange(file);
        try (JarFile jar = new JarFile(file.toFile(), /* verify= */ false)) {
            addClassPath(file, jar.getManifest());
            return new ArrayList<>(
                    jar.stream()
                            .filter(each -> !each.isDirectory())
                            .filter(each -> !each.getName().equals(JarFile.MANIFEST_NAME))
                            .map(each -> each.getName() + " " + each.getCrc())
                            .toList());
        } catch (ZipException e) {
            // The JVM also ignores a file on the class path that is not a jar.
            return new ArrayList<>();
        }
    }

    private void addClassPath(Path jar, Manifest manifest) throws IOException {
        if (manifest == null) return;
        String others = manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
        if (others == null || others.isBlank()) return;
        for (String each : others.strip().split("\\s+", -1)) {
            // Libraries have all kinds of mistakes here, which the JVM ignores too.
            if (each.matches("(?!file:)[^/]*:.*")) continue;
            add(fileOf(new URL(jar.toUri().toURL(), each).toString()));
        }
    }

    /** A directory on the class path may also contain a node's own settings, logs and data. */
    private List<String> classes(Path root) throws IOException {
        List<String> all = new ArrayList<>();
        Files.walkFileTree(
                root,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                            throws IOException {
                        if (file.toString().endsWith(".class")) {
                            noteChange(file);
                            CRC32 crc = new CRC32();
                            crc.update(Files.readAllBytes(file));
                            all.add(file.getFileName() + " " + crc.getValue());
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    /** The JVM cannot load a class from there either. */
                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException e) {
                        return FileVisitResult.CONTINUE;
                    }
                });
        return all;
    }

    private void noteChange(Path file) throws IOException {
        long modifiedMillis = Files.getLastModifiedTime(file).toMillis();
        if (modifiedMillis > startMillis && modifiedMillis <= System.currentTimeMillis()) {
            digests.add(THIS_PROCESS);
        }
    }

    private static String digest(Iterable<String> lines) {
        return UUID.nameUUIDFromBytes(String.join("\n", lines).getBytes(UTF_8)).toString();
    }
}
