// Finds the cluster that the URL names. A cluster without a configured name is "host:port" until a broker responds.

/** @param {ClusterStatus} cluster */
const mayBeRenamed = ({ poll }) => !poll || poll.name_may_change;

/**
 * Returns the cluster, and an identity that stays the same while a restarted daemon does not know the cluster's name.
 * @param {ClusterStatus[]} clusters
 * @param {string | undefined} wanted The default is the first cluster.
 * @returns {{cluster?: ClusterStatus, identity?: string}}
 */
export function useCluster(clusters, wanted) {
  const lastNames = React.useRef(/** @type {Map<string | undefined, string>} */ (new Map()));
  const cluster = clusters.find(({ name }) => name === (wanted ?? name)) ?? clusters.find(mayBeRenamed);
  if (!cluster) return {};
  if (!mayBeRenamed(cluster)) lastNames.current.set(wanted, cluster.name);
  return { cluster, identity: lastNames.current.get(wanted) ?? cluster.name };
}
