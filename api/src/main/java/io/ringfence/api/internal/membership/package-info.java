/** Internal: how a member without a replica notices that it has lost the nodes. */
package io.ringfence.api.internal.membership;
