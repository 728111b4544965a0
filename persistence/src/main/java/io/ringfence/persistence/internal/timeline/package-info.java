/** Notices that an external database has gone back in time ({@code docs/adr/0088}). */
package io.ringfence.persistence.internal.timeline;
