/**
 * Test support for state machines. {@link io.ringfence.testkit.MachineCheck} checks whether one can
 * be replicated safely, and {@link io.ringfence.testkit.MachineRun} runs one without a cluster.
 */
package io.ringfence.testkit;
