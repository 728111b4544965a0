/** Checks that the released settings and commands still exist. */
package io.ringfence.released;
