/** An application's own state machines, under faults and across the application's releases. */
package io.ringfence.multijvm.machines;
