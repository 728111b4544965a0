package io.ringfence;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A text that a test erases, and the search for what is left of it. */
public final class Secret {
    /** Nothing repeats in it, so a compressor has to copy it. */
    public static final String SECRET = "QZJXKVWYFGHBMPUDLNRT";

    /** PostgreSQL's compression puts a control byte after that many, and TOAST splits values. */
    private static final int FRAGMENT_BYTES = 8;

    private Secret() {}

    public static List<String> filesWithSecret(Path path) throws IOException {
        File[] children = path.toFile().listFiles();
        List<String> found = new ArrayList<>();
        if (children != null) {
            for (File child : children) found.addAll(filesWithSecret(child.toPath()));
            return found;
        }
        try {
            return hasSecret(Files.readAllBytes(path))
                    ? List.of(path.toRealPath().toString())
                    : found;
        } catch (NoSuchFileException deletedMeanwhile) {
            return found;
        }
    }

    public static boolean hasSecret(byte[] bytes) {
        int letters = 0;
        for (int end = 1; end <= bytes.length; end++) {
            letters = bytes[end - 1] >= 'A' && bytes[end - 1] <= 'Z' ? letters + 1 : 0;
            if (letters >= FRAGMENT_BYTES
                    && SECRET.contains(
                            new String(bytes, end - FRAGMENT_BYTES, FRAGMENT_BYTES, ISO_8859_1))) {
                return true;
            }
        }
        return false;
    }
}
