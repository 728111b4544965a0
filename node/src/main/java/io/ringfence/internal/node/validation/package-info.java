/** Internal: the checks of a node's settings, groups and certificates. */
package io.ringfence.internal.node.validation;
