package io.ringfence.machines;

/** A command or query of one of the application's state machines, which share a group. */
public sealed interface SuiteCommand
        permits RegistryCommand,
                LeaseCommand,
                ListLeases,
                TimestampCommand,
                EphemeralCommand,
                Transaction,
                KnownTransaction {}
