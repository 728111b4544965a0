/** The commands that inspect, restore or recover the data of a stopped node. */
package io.ringfence.app.internal.recovery;
