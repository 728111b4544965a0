package io.ringfence.persistence.internal.postgres;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The {@code postgresql.conf} of an embedded server. */
record ServerSettings(String file) {
    static ServerSettings of(Map<String, String> chosen, PostgresDataDirectory dataDirectory) {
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
        return new ServerSettings(
                "# Written by Ringfence at each start: change ringfence.embedded-postgres.settings"
                        + " instead.\n"
                        + lines);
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
