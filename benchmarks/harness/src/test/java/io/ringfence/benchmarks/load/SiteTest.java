package io.ringfence.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SiteTest {
    @TempDir Path root;

    @Test
    void everyPortAndDirectoryIsThereOnce() throws IOException {
        Site site = Site.make(root, Site.SERVERS, 2);
        Set<Integer> ports = new HashSet<>(Set.of(site.clientPort()));
        for (int server = 0; server < Site.SERVERS; server++) {
            assertThat(site.directory(server)).isEmptyDirectory();
            ports.add(site.port(server, 0));
            ports.add(site.port(server, 1));
        }
        assertThat(ports).hasSize(2 * Site.SERVERS + 1);
        assertThat(site.addresses(1)).hasSize(Site.SERVERS).contains(site.address(2, 1));
    }
}
