/**
 * The data format of entities on disk: pages, segments, levels, and the rules that merge them (ADR
 * 0084). Replicas compare the results, so nothing that decides a byte may change without a new data
 * format. This package opens no file.
 */
package io.ringfence.internal.replica.entity.levels;
