package io.ringfence.machines;

/**
 * A transaction in a log, appended by a leader that saw every replica on a version that knows
 * transactions.
 */
record KnownTransaction(Transaction transaction) implements SuiteCommand {}
