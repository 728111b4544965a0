package io.ringfence.protocol.internal.message;

import java.util.Optional;

/**
 * Whether the node of an empty replica agrees to the creation of an empty group. Empty logs look
 * the same in a new cluster as in one whose disks are missing, so only an operator can tell the two
 * apart (ADR 0087).
 *
 * @param requested whether an operator has asked this node to create the group
 * @param objection why the group may have existed before
 */
public record Consent(boolean requested, Optional<String> objection) {
    /** The node has no reason to object. */
    public static final Consent TACIT = new Consent(false, Optional.empty());

    /** Overrules the objections of all nodes. */
    public static final Consent REQUESTED = new Consent(true, Optional.empty());

    /** What an operator can do when a node objects. */
    public static final String REMEDY =
            "If the group has existed, stop the nodes, and mount or restore its data, or start it"
                    + " with its earlier name. If it is meant to be new and empty, start all"
                    + " voters, and run 'ringfence init' once, or call ReplicaHost.initialize";

    public static Consent objection(String why) {
        return new Consent(false, Optional.of(why));
    }
}
