package io.ringfence.machines;

/** A transaction whose leader has seen that every replica supports transactions. */
record KnownTransaction(Transaction transaction) implements SuiteCommand {}
