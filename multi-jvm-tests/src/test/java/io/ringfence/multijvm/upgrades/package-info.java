/** Rolling upgrades from released builds of Ringfence. */
package io.ringfence.multijvm.upgrades;
