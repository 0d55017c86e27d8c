import KubeObject
import MachineState

extension ClusterSettings {
  /// The masters m1, m2 and so on, from 10.0.0.11.
  init(masters count: Int) {
    self.init(
      name: "c", masters: (1...count).map { Master(name: "m\($0)", address: IPAddress("10.0.0.1\($0)")!) })
  }
}

extension MachineConfiguration {
  static let firstMaster = MachineConfiguration(kind: .master, name: "m1", address: IPAddress("10.0.0.11")!)
}
