/**
 * An exhaustive search over the rules of three replicas and their leaders. {@code
 * docs/internals/election.md} has the argument that it checks.
 */
package io.ringfence.protocol.internal.search;
