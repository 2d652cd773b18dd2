// A NestJS service that knows nothing of the gateway. Its arguments are its address and its port.
import 'reflect-metadata';
import { Body, Controller, Get, Module, Param, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ApiBearerAuth, ApiProperty, DocumentBuilder, SwaggerModule } from '@nestjs/swagger';

declare const process: { argv: string[] };

class Pet {
  @ApiProperty({ minLength: 2 }) name: string;
  @ApiProperty({ enum: ['cat', 'dog'] }) kind: string;
}

@ApiBearerAuth()
@Controller('pets')
class PetsController {
  @Get(':id')
  find(@Param('id') id: number) {
    return { id };
  }

  @Post()
  create(@Body() pet: Pet) {
    return pet;
  }
}

@Module({ controllers: [PetsController] })
class PetsModule {}

async function main() {
  const app = await NestFactory.create(PetsModule, { logger: ['error'] });
  const description = new DocumentBuilder().setTitle('Pets').setVersion('1.0').addBearerAuth().build();
  SwaggerModule.setup('api', app, SwaggerModule.createDocument(app, description));
  await app.listen(process.argv[3], process.argv[2]);
}

main();
