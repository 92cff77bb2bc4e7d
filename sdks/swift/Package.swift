// swift-tools-version: 6.0
import PackageDescription

// The archive of this package has the library in Native/lib. In a clone, IBID_NATIVE names the library's folder.
let library = (Context.environment["IBID_NATIVE"] ?? Context.packageDirectory + "/Native") + "/lib"

#if os(macOS)
    let linkerFlags = ["-L", library, "-rpath", "@loader_path", "-rpath", library]
#else
    // The Observation library of Swift 6.0 refers to a function for fatal errors that its runtime does not export.
    let linkerFlags = ["-L", library, "-rpath", "$ORIGIN", "-rpath", library, "--allow-shlib-undefined"]
#endif

let package = Package(
    name: "IbidSwift",
    platforms: [.macOS(.v15)],
    products: [.library(name: "IbidSwift", targets: ["IbidSwift"])],
    targets: [
        .systemLibrary(name: "CIbid"),
        .target(
            name: "IbidSwift", dependencies: ["CIbid"],
            linkerSettings: [.unsafeFlags(linkerFlags.flatMap { ["-Xlinker", $0] })]),
        .executableTarget(name: "Driver", dependencies: ["IbidSwift"], path: "Tests/Driver"),
        .executableTarget(name: "SharedList", dependencies: ["IbidSwift"], path: "Tests/SharedList"),
        .testTarget(name: "IbidSwiftTests", dependencies: ["IbidSwift"]),
    ]
)
