/** The commands that run a node, or work on its data directory. */
package io.ringfence.app.command.local;
