/**
 * Code that only a rolling upgrade from earlier builds needs. The architecture page says when it
 * can be removed.
 */
package io.ringfence.internal.compat;
