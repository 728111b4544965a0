package io.ringfence.multijvm.orders;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringfence.multijvm.harness.Node;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** One flipped bit in each segment of a running node. */
final class FlippedBits {
    private static final String WARNING = "Check the disk of";

    private record Damage(Path segment, byte[] intact) {}

    private final Node node;
    private final long warningsBefore;
    private final List<Damage> damages = new ArrayList<>();

    FlippedBits(Node node, Random random) throws IOException {
        this.node = node;
        this.warningsBefore = node.linesWith(WARNING);
        for (File partition :
                node.dataDirectory().resolve("entities").toFile().listFiles(File::isDirectory)) {
            for (File segment : partition.listFiles((parent, name) -> name.endsWith(".segment"))) {
                flip(segment.toPath(), random);
            }
        }
        assertThat(damages).isNotEmpty();
    }

    private void flip(Path segment, Random random) throws IOException {
        try (FileChannel file = FileChannel.open(segment, READ, WRITE)) {
            byte[] intact = Files.readAllBytes(segment);
            int at = random.nextInt(intact.length);
            byte flipped = (byte) (intact[at] ^ (1 << random.nextInt(Byte.SIZE)));
            file.write(ByteBuffer.wrap(new byte[] {flipped}), at);
            damages.add(new Damage(segment, intact));
        } catch (NoSuchFileException mergedMeanwhile) {
            // No replica needs it any more.
        }
    }

    /** Whether the node has warned, and each segment is intact, or replaced by a merge. */
    boolean isRepaired() {
        return damages.stream().allMatch(FlippedBits::isGone)
                && node.linesWith(WARNING) > warningsBefore;
    }

    private static boolean isGone(Damage damage) {
        try {
            return Arrays.equals(Files.readAllBytes(damage.segment()), damage.intact());
        } catch (NoSuchFileException merged) {
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return damages.size() + " segments of " + node.replica();
    }
}
