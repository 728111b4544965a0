/** Helpers that depend on no command, and are not API. */
package io.ringfence.app.internal;
