/** What commands of several packages share, and is not API. */
package io.ringfence.app.command.internal;
