/** Parses a command line, gives its options their defaults, and runs its command. */
package io.ringfence.app.internal.cli;
