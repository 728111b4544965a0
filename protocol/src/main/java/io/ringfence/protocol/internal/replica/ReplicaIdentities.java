package io.ringfence.protocol.internal.replica;

import io.ringfence.protocol.internal.Founding;
import io.ringfence.protocol.internal.identity.GroupIdentity;

/** Derives from a replica's state which group it belongs to (ADR 0077). */
public record ReplicaIdentities(SafetyRules rules) {
    public static final ReplicaIdentities ALL = new ReplicaIdentities(SafetyRules.ALL);

    public GroupIdentity of(ReplicaState s) {
        if (s.founding().isEmpty()) {
            // An empty replica that has voted may have its term from any group.
            boolean restored = s.isRecoverySource() || s.vote().isEmpty();
            return new GroupIdentity(restored ? rules.generation(s.term()) : 0, "");
        }
        Founding founding = s.founding().get();
        return new GroupIdentity(
                rules.generation(founding.term()),
                rules.isSettled(s, founding) ? founding.group().nonce() : "");
    }
}
