package io.ringfence.protocol.internal.partition;

import io.ringfence.protocol.internal.replica.MessageMutants;
import io.ringfence.protocol.internal.replica.SafetyRules;
import java.util.List;
import java.util.Optional;

/** Each mutant disables one rule that only a simulation run with partitions can miss. */
public enum PartitionMutant {
    /** The product as it is. */
    NONE,
    /** A message gets its receipt before its entry is committed. */
    UNCOMMITTED_RESPONSE,
    /** A sender compares its position with the receiver's only when it has a message. */
    GAPS_NOT_PROBED,
    /** A decision on a message waits for its receivers, like that on a client's command. */
    REPLIES_THROTTLED {
        @Override
        public SafetyRules safety() {
            return MessageMutants.REPLIES_THROTTLED;
        }
    },
    /** A full partition rejects messages, like the commands of clients. */
    FULL_FOR_MESSAGES {
        @Override
        public SafetyRules safety() {
            return MessageMutants.FULL_FOR_MESSAGES;
        }
    },
    /** A frozen partition takes the commands of clients. */
    FREEZE_IGNORED {
        @Override
        public SafetyRules safety() {
            return MessageMutants.FREEZE_IGNORED;
        }
    },

    /** A frozen partition rejects messages too. */
    MESSAGES_FROZEN {
        @Override
        public SafetyRules safety() {
            return MessageMutants.MESSAGES_FROZEN;
        }
    },

    /** A message that awaits an upgrade waits at its sender. */
    NEVER_HELD,
    /** A message passes the held messages of its key. */
    HELD_OVERTAKEN,
    /** A leader decides on stored messages in the order in which their retries arrive. */
    HELD_IN_ANY_ORDER {
        @Override
        public SafetyRules safety() {
            return MessageMutants.HELD_IN_ANY_ORDER;
        }
    },

    /** A message passes a parked one of its pair. */
    PARKED_OVERTAKEN,
    /** A parked message holds up all senders to its key. */
    PAIRS_UNKNOWN,

    /** A node deletes a replica without asking the partition's leader. */
    DELETION_BY_THE_TABLE {
        @Override
        public HostingRules hosting() {
            return new HostingRules() {
                @Override
                boolean mayDelete(String node, Evidence evidence) {
                    return evidence.current();
                }
            };
        }
    },
    /** A node bootstraps a partition by its own copy of the table. */
    BOOTSTRAP_BY_A_STALE_TABLE {
        @Override
        public HostingRules hosting() {
            return new HostingRules() {
                @Override
                boolean mayBootstrap(Optional<Evidence> evidence) {
                    return true;
                }
            };
        }
    },
    /** A node whose copy of the table lacks the bootstrap does not run its data. */
    DATA_AWAITS_THE_TABLE {
        @Override
        public HostingRules hosting() {
            return new HostingRules() {
                @Override
                boolean runsWithoutTable(Held held) {
                    return false;
                }
            };
        }
    },
    /** The initial nodes remain the voters of the table. */
    INITIAL_VOTERS_STAY {
        @Override
        public TableVoters voters() {
            return new TableVoters() {
                @Override
                List<String> wanted(Placement table, List<String> voters, List<String> learners) {
                    return voters;
                }
            };
        }
    },
    /** No node is ready while the table has no leader. */
    READINESS_AWAITS_THE_TABLE {
        @Override
        public ReadinessRules readiness() {
            return new ReadinessRules() {
                @Override
                boolean awaitsTable(boolean serves, boolean ready) {
                    return !serves || !ready;
                }
            };
        }
    },
    /** A node is not ready while one of its partitions has no majority. */
    READINESS_AWAITS_ALL {
        @Override
        public ReadinessRules readiness() {
            return new ReadinessRules() {
                @Override
                boolean awaits(State own, boolean majority) {
                    return own != State.READY;
                }
            };
        }
    };

    public SafetyRules safety() {
        return SafetyRules.ALL;
    }

    public HostingRules hosting() {
        return HostingRules.ALL;
    }

    public TableVoters voters() {
        return TableVoters.ALL;
    }

    public ReadinessRules readiness() {
        return ReadinessRules.ALL;
    }
}
