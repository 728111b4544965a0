/** Checks that the documents agree with the product. */
package io.ringfence.style;
