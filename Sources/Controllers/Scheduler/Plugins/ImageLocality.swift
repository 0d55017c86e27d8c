/// Prefers nodes that already have the pod's images.
enum ImageLocality {
  /// Images below the first size are not worth a preference, and above the second they count no more.
  private static let smallestTotal = 23 << 20
  private static let largestPerContainer = 1000 << 20

  static func score(_ scores: inout Scores, weight: Int, for pod: PodConstraints, in cluster: ClusterState) {
    let images = pod.images.compactMap { cluster.images.entries[$0] }
    guard !images.isEmpty, pod.containerCount > 0 else { return }
    let slots = scores.slots
    var sizes = [Int](repeating: 0, count: slots.count)
    for image in images {
      // An image that few nodes have counts for less, so that its pods do not all crowd onto them.
      let size = Int(Double(image.size) * (Double(image.nodeCount) / Double(cluster.nodes.count)))
      for position in slots.indices where image.isOn(slots[position]) { sizes[position] += size }
    }
    let largest = largestPerContainer * pod.containerCount
    for position in slots.indices where sizes[position] > smallestTotal {
      let score = 100 * (min(sizes[position], largest) - smallestTotal) / (largest - smallestTotal)
      scores.totals[position] += weight * score
    }
  }
}
