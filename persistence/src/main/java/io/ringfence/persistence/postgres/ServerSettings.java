package io.ringfence.persistence.postgres;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The {@code postgresql.conf} of an embedded server.
 *
 * @param fingerprint a hash of the settings and binaries, which can be queried from a running
 *     server
 */
record ServerSettings(String file, String fingerprint) {
    static final String FINGERPRINT = "ringfence.settings";

    static ServerSettings of(
            Map<String, String> chosen, PostgresDataDirectory dataDirectory, String programs) {
        Map<String, String> all = new TreeMap<>(chosen);
        all.putAll(required(dataDirectory.name()));
        all.putAll(walSyncSettings(System.getProperty("os.name")));
        String lines =
                all.entrySet().stream()
                        .map(
                                setting ->
                                        setting.getKey()
                                                + " = '"
                                                + setting.getValue().replace("'", "''")
                                                + "'\n")
                        .collect(Collectors.joining());
        String fingerprint =
                UUID.nameUUIDFromBytes((programs + lines).getBytes(StandardCharsets.UTF_8))
                        .toString();
        return new ServerSettings(
                "# Written by Ringfence at each start: change ringfence.embedded-postgres.settings"
                        + " instead.\n"
                        + lines
                        + FINGERPRINT
                        + " = '"
                        + fingerprint
                        + "'\n",
                fingerprint);
    }

    /** On macOS, {@code fsync} returns while the data is still in the drive's cache. */
    static Map<String, String> walSyncSettings(String system) {
        return system.startsWith("Mac")
                ? Map.of("wal_sync_method", "fsync_writethrough")
                : Map.of();
    }

    /** Fixed settings: the journal must be durable, and only local processes may connect. */
    private static Map<String, String> required(String clusterName) {
        return Map.of(
                "cluster_name", clusterName,
                "fsync", "on",
                "full_page_writes", "on",
                "listen_addresses", "127.0.0.1",
                "synchronous_commit", "on",
                "unix_socket_directories", "");
    }
}
