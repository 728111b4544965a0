package io.ringfence.machines;

/** The reply of one of the application's state machines. */
public sealed interface SuiteReply
        permits RegistryReply,
                LeaseReply,
                LeaseListing,
                TimestampReply,
                EphemeralReply,
                TransactionReply {}
