/** The typed client of one kind of entity, with its waits and watches. */
package io.ringfence.entity.internal.client;
