/**
 * Internal: the default codecs, which load Jackson only when a state machine uses JSON.
 *
 * <ul>
 *   <li>JSON: {@code JsonCommands}, {@code JsonEvents} and {@code JsonSnapshots} use a {@code
 *       JsonType}. {@code ValueModule} installs the readers and writers.
 *   <li>Releases: {@code ReleaseTypes}, {@code ShapeWalk}, {@code TypeGate}, {@code MissingFields}.
 *   <li>Kotlin: the classes whose names start with {@code Kotlin}.
 * </ul>
 */
package io.ringfence.api.internal.codec;
