/// The metrics of a member for Prometheus. They have etcd's names, types and labels, so that
/// dashboards and alerts for etcd work unchanged (https://etcd.io/docs/latest/metrics/).
///
/// Code that serves requests keeps its metrics in fields, without a look-up by name or label.
/// Values that the member knows anyway are read at each scrape.
@NullMarked
package sampo.monitoring.metrics;

import org.jspecify.annotations.NullMarked;
