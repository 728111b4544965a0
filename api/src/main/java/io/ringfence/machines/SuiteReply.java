package io.ringfence.machines;

/** The reply of one of the state machines of a {@link Suite} group. */
public sealed interface SuiteReply
        permits RegistryReply,
                LeaseReply,
                LeaseListing,
                TimestampReply,
                EphemeralReply,
                TransactionReply {}
