/** Internal: what applications do not see of the values that they build. */
package io.ringfence.internal.definition;
