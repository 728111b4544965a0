package io.ringfence.persistence.internal.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import com.typesafe.config.ConfigFactory;
import io.ringfence.persistence.DataDirectory;
import io.ringfence.persistence.Database;
import io.ringfence.persistence.EmbeddedPostgres;
import io.ringfence.persistence.SharedServer;
import io.ringfence.protocol.ReplicaId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivilegesTest {
    @TempDir Path temporary;

    @Test
    void theServerNeverRunsAsRoot() throws Exception {
        List<String> who = Privileges.detect(temporary).command(List.of("id", "-u"));
        assertThat(Command.run(who, temporary, Duration.ofSeconds(60)).output()).isNotEqualTo("0");
    }

    /** Root in a container has no user namespaces, and may have them after the next upgrade. */
    @Test
    @Tag("ci")
    void rootCanStartTheServerInEitherWayOnTheSameData() throws Exception {
        assumeFalse(Privileges.detect(temporary).equals(Privileges.ORDINARY), "not root");
        Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwxr-xr-x"));
        CopiedBinaries.into(temporary.resolve("programs"));
        try (DataDirectory directory =
                DataDirectory.open(temporary.resolve("d"), "g", ReplicaId.of("r1"))) {
            SharedServer.run(
                    start(directory, Privileges.NOBODY), "CREATE TABLE kept AS SELECT 7 AS value");
            assertThat(
                            SharedServer.rows(
                                    start(directory, Privileges.detect(temporary)), "TABLE kept"))
                    .containsExactly("7");
            assertThat(SharedServer.rows(start(directory, Privileges.NOBODY), "TABLE kept"))
                    .containsExactly("7");
        } finally {
            EmbeddedPostgres.stopLeftover(temporary.resolve("d"));
        }
    }

    private Database start(DataDirectory directory, Privileges privileges)
            throws InterruptedException {
        PostgresDataDirectory dataDirectory = new PostgresDataDirectory(directory.postgres());
        PostgresStopper.stop(dataDirectory, Duration.ofSeconds(60));
        PostgresSettings settings =
                PostgresSettings.of(
                        ConfigFactory.parseString(
                                        "ringfence.embedded-postgres.template-directory = \"\"")
                                .withFallback(ConfigFactory.load()));
        PostgresBinaries binaries =
                PostgresBinaries.ready(Optional.of(temporary.resolve("programs")), privileges);
        int port = new PostgresLauncher(dataDirectory, settings, binaries).launch();
        return dataDirectory.database(port, PostgresDataDirectory.DATABASE);
    }
}
