package io.ringfence.machines;

/** A command or query of one of the state machines that share a {@link Suite} group. */
public sealed interface SuiteCommand
        permits RegistryCommand,
                LeaseCommand,
                ListLeases,
                TimestampCommand,
                EphemeralCommand,
                Transaction,
                KnownTransaction {}
