/**
 * Test support for state machines. {@link io.ringfence.testkit.MachineCheck} checks whether one can
 * be replicated safely.
 */
package io.ringfence.testkit;
