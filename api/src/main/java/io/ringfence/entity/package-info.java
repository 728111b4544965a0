/** Entities: the rules of one key, for a state that is larger than the heap. */
package io.ringfence.entity;
