package wiki;

import jakarta.servlet.http.HttpServletRequest;
import java.security.Principal;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.http.ResponseEntity;
import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.security.web.firewall.StrictHttpFirewall;
import org.springframework.web.bind.annotation.*;
import org.springframework.web.servlet.support.ServletUriComponentsBuilder;

/** A Spring Boot application behind the login form of Spring Security. */
@SpringBootApplication
@RestController
public class SpringWiki {
    public static void main(String[] arguments) {
        SpringApplication.run(SpringWiki.class, arguments);
    }

    @Bean
    static StrictHttpFirewall firewallForMatrixVariables() {
        StrictHttpFirewall firewall = new StrictHttpFirewall();
        firewall.setAllowSemicolon(true);
        return firewall;
    }

    @GetMapping("/me")
    Map<String, String> me(Principal user, CsrfToken token, HttpServletRequest request) {
        return Map.of("user", user.getName(), "token", token.getToken(), "address", request.getRemoteAddr());
    }

    @PostMapping("/pages")
    ResponseEntity<Void> create(@RequestBody byte[] body) {
        var page = ServletUriComponentsBuilder.fromCurrentRequest().path("/{size}");
        return ResponseEntity.created(page.build(body.length)).build();
    }

    @GetMapping("/pages/{size}")
    Map<String, Integer> page(@PathVariable int size, @MatrixVariable int revision) {
        return Map.of("size", size, "revision", revision);
    }
}
