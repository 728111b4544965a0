/** A whole service of orders lives through releases, faults and the work of its operators. */
package io.ringfence.multijvm.orders;
