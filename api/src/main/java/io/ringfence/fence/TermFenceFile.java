package io.ringfence.fence;

import io.ringfence.fence.internal.DurableFile;
import io.ringfence.protocol.Boundary;
import io.ringfence.protocol.Term;
import io.ringfence.protocol.TermFence;
import io.ringfence.protocol.TermFence.Adopted;
import io.ringfence.protocol.TermFence.Verdict;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A {@link TermFence} that stores its term in a file. A newer term is flushed to disk before {@code
 * admit} returns, so the fence survives a crash or a power loss. The threads of one process may
 * share an instance, but two processes must not share a file.
 */
public final class TermFenceFile {
    private static final Pattern TEXT = Pattern.compile("ringfence-term-fence 1\nterm (\\d+)\n");

    private final Path file;
    private TermFence fence;

    private TermFenceFile(Path file, TermFence fence) {
        this.file = file;
        this.fence = fence;
    }

    /**
     * Reads the file, or creates one at term 0.
     *
     * @param file in a directory that exists
     * @throws IOException when it cannot be read or created, or is damaged. Nothing is admitted
     *     then, because the highest earlier term is unknown
     */
    public static TermFenceFile open(Path file) throws IOException {
        if (Files.exists(file)) return new TermFenceFile(file, read(file));
        TermFence first = new TermFence(Term.ZERO);
        DurableFile.write(file, text(first));
        return new TermFenceFile(file, first);
    }

    /**
     * Checks a term. An {@code Adopted} term is durable when this returns. May wait for the disk.
     *
     * @throws IOException when a newer term cannot be made durable. It is not admitted, and the
     *     fence is unchanged, though the file may already have the newer term
     */
    public synchronized Verdict admit(Boundary boundary, Term term) throws IOException {
        Verdict verdict = fence.classify(boundary, term);
        if (verdict instanceof Adopted adopted) {
            TermFence newer = fence.adopt(adopted.newer());
            DurableFile.write(file, text(newer));
            fence = newer;
        }
        return verdict;
    }

    /** The highest term admitted so far. */
    public synchronized Term current() {
        return fence.current();
    }

    private static TermFence read(Path file) throws IOException {
        Matcher matcher = TEXT.matcher(Files.readString(file, StandardCharsets.UTF_8));
        if (!matcher.matches()) throw new IOException(file + " is not a term fence, or is damaged");
        try {
            return new TermFence(Term.of(Long.parseLong(matcher.group(1))));
        } catch (NumberFormatException e) {
            throw new IOException(file + " holds no term: " + e.getMessage(), e);
        }
    }

    private static String text(TermFence fence) {
        return "ringfence-term-fence 1\nterm " + fence.current() + "\n";
    }
}
