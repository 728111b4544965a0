package io.ringfence.persistence.internal.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Copies of the unpacked programs: copying is much faster than unpacking. */
final class CopiedBinaries {
    private CopiedBinaries() {}

    /** Returns the directory of the programs below the given place. */
    static Path into(Path place) throws IOException, InterruptedException {
        Files.createDirectories(place);
        PostgresBinaries shared =
                PostgresBinaries.ready(Optional.empty(), Privileges.detect(place));
        Path home = Path.of(shared.program("postgres")).getParent().getParent();
        List<String> copy = List.of("cp", "-a", home.toString(), place.toString());
        assertThat(Command.run(copy, place, Duration.ofMinutes(2))).isEqualTo(new Command(0, ""));
        return place.resolve(home.getFileName());
    }
}
