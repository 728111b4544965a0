package io.ringfence.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.GroupHandle;
import io.ringfence.internal.replica.entity.EntityStorage;
import io.ringfence.internal.replica.entity.store.EntityFiles;
import io.ringfence.internal.replica.group.LocalGroupHandle;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Lets a test reach the entity files of a running replica. */
public final class ReplicaFiles {
    private ReplicaFiles() {}

    public static EntityFiles of(GroupHandle<?, ?> replica) {
        return ((EntityStorage) ((LocalGroupHandle<?, ?>) replica).running().shared().storage())
                .files();
    }

    /** The files in that directory whose names have that ending. */
    public static List<Path> list(Path directory, String ending) {
        File[] files = directory.toFile().listFiles((parent, name) -> name.endsWith(ending));
        return files == null ? List.of() : Stream.of(files).map(File::toPath).sorted().toList();
    }

    /** The names of segments and of heads start with a number that rises. */
    public static Path newest(List<Path> files) {
        return Collections.max(
                files,
                Comparator.comparingLong(
                        file -> Long.parseLong(file.getFileName().toString().split("-", 2)[0])));
    }

    public static boolean contains(Path file, String text) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).contains(text);
        } catch (NoSuchFileException deletedMeanwhile) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Overwrites a file with as many zeros. */
    public static void damage(Path file) {
        try {
            Files.write(file, new byte[(int) Files.size(file)], StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void damageSegments(EntityFiles files) {
        assertThat(list(files.directory().path(), ".segment"))
                .isNotEmpty()
                .allSatisfy(ReplicaFiles::damage);
    }
}
