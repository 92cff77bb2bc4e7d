package io.ibid.scenarios.windows;

import io.ibid.scenarios.GuidePage;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.nio.file.Files;
import java.nio.file.Path;

/** The C++ SDK, compiled with MinGW and installed by CMake. */
@Reads({"sdks/cpp", "docs/reference/native-library.md"})
public final class CppOnWindows extends WindowsSdk {
    public CppOnWindows() {
        super("cpp");
    }

    @Override
    void buildFromPackage(Path folder) throws Exception {
        Programs.require("cmake");
        Files.writeString(folder.resolve("CMakeLists.txt"), """
                cmake_minimum_required(VERSION 4.4)
                project(driver CXX)
                find_package(ibid-cpp CONFIG REQUIRED)
                add_executable(driver "$ENV{SDK}/test/driver.cpp")
                target_link_libraries(driver PRIVATE ibid::cpp)
                ibid_install(driver .)
                """);
        Programs.require("x86_64-w64-mingw32-g++-posix");
        shell(folder, "mkdir ibid && tar -xzf ibid-cpp-*-windows-x64.tar.gz -C ibid --strip-components=1")
                .output();
        GuidePage platforms = new GuidePage(Checkout.ROOT.resolve("docs/reference/native-library.md"));
        shell(folder, platforms.script("CMAKE_SYSTEM_NAME=Windows")).output();
    }
}
