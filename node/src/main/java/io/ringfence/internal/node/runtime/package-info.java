/** The lifecycle of a node: its database, and one actor system after another. */
package io.ringfence.internal.node.runtime;
