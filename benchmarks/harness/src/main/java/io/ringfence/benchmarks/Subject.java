package io.ringfence.benchmarks;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The systems that can be measured. Each has its own module and class path. */
enum Subject {
    RINGFENCE("ringfence", "RingfencePeer"),
    RINGFENCE_HTTP("ringfence", "RingfenceClientPeer"),
    RINGFENCE_CLIENT("ringfence", "RingfenceClientPeer"),
    RINGFENCE_CLIENT_TLS("ringfence", "RingfenceTlsClientPeer"),
    RINGFENCE_EVENTS("ringfence", "RingfenceEventsPeer"),
    RINGFENCE_SESSIONS("ringfence", "RingfenceSessionsPeer"),
    RINGFENCE_ENTITIES("ringfence", "RingfenceEntitiesPeer"),
    RINGFENCE_PARTITIONS("ringfence", "RingfencePartitionsPeer"),
    RINGFENCE_ACCOUNTS("ringfence", "RingfenceAccountsPeer"),
    RINGFENCE_DELAYED("ringfence", "RingfenceDelayedPeer"),
    SHARDING("sharding", "ShardingPeer"),
    SHARDING_PASSIVATION("sharding", "ShardingPassivationPeer"),
    SHARDING_ACCOUNTS("sharding", "ShardingAccountsPeer"),
    SHARDING_RECOVERY("sharding", "ShardingRecoveryPeer"),
    JRAFT("jraft", "JraftPeer", "java.lang", "java.util");

    private final String module;
    private final String peer;
    private final List<String> opened;

    Subject(String module, String peer, String... opened) {
        this.module = module;
        this.peer = peer;
        this.opened = List.of(opened);
    }

    /** The name on the command line and in the column header. */
    String title() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String module() {
        return module;
    }

    String peer() {
        return Subject.class.getPackageName() + "." + module + "." + peer;
    }

    boolean isRingfence() {
        return module.equals("ringfence");
    }

    /** Whether it is a variant of {@link #RINGFENCE}, for which only requests are measured. */
    boolean isOnlyAnotherClient() {
        return isRingfence() && this != RINGFENCE;
    }

    boolean hasAccounts() {
        return this == RINGFENCE_ACCOUNTS || this == SHARDING_ACCOUNTS || this == SHARDING_RECOVERY;
    }

    boolean isClientLibrary() {
        return this == RINGFENCE_HTTP || this == RINGFENCE_CLIENT || this == RINGFENCE_CLIENT_TLS;
    }

    /** The JVM options that the client and the servers need. */
    List<String> jvmOptions() {
        return opened.stream()
                .map(name -> "--add-opens=java.base/" + name + "=ALL-UNNAMED")
                .toList();
    }

    static Subject of(String title) {
        return Arrays.stream(values())
                .filter(subject -> subject.title().equals(title))
                .findFirst()
                .orElseThrow(
                        () ->
                                new IllegalArgumentException(
                                        "no system '" + title + "'; there are " + titles()));
    }

    static String titles() {
        return Arrays.stream(values()).map(Subject::title).collect(Collectors.joining(", "));
    }
}
