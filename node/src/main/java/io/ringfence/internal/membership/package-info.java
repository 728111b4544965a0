/** Internal: the class that the members of an existing cluster name in their configuration. */
package io.ringfence.internal.membership;
