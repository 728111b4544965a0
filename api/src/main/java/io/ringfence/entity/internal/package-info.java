/** The kinds of entity and their codecs, which clients and replicas share (ADR 0074). Not API. */
package io.ringfence.entity.internal;
