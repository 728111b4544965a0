/** The messages between the actors of a group, both local and remote. */
package io.ringfence.internal.replica.message;
