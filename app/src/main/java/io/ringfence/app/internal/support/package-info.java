/** What the commands share: options, input, output, and requests to nodes. */
package io.ringfence.app.internal.support;
